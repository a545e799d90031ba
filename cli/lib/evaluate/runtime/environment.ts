import { withoutGit } from "../../util/git";

// Rights of the job of GitHub or GitLab that runs this, and the files by which a program changes the job's later steps.
const ofJobs =
  /^(ACTIONS_.+|(GITHUB|GH|GITLAB)_(.+_)?(TOKEN|PAT)|GITHUB_(ENV|PATH|OUTPUT|STATE|STEP_SUMMARY)|CI_(.+_)?(TOKEN|JWT|PASSWORD)(_.+)?|CI_REPOSITORY_URL)$/i;

const others =
  /(TOKEN|SECRET|PASSWORD|PASSPHRASE|CREDENTIALS?|ACCESS_KEY(_ID)?|API_?KEY|_AUTH)(_FILE|_URI)?$|^(DOCKER_AUTH_CONFIG|SSH_AUTH_SOCK)$/i;

/** Takes the place of a credential. A program that only passes it on declares the same as with the real one. */
const placeholder = "not-shown-to-this-program";

/**
 * The environment in which a program runs. None needs the rights of the job that rehearses it. One that is compared with
 * another may be a stranger's, and gets no other credentials either. A program that asks git is told of its own checkout.
 */
export function programEnvironment(env: NodeJS.ProcessEnv, isCompared = false): NodeJS.ProcessEnv {
  const left = Object.entries(withoutGit(env)).filter(([name]) => !ofJobs.test(name));
  return Object.fromEntries(
    left.map(([name, value]) => [name, isCompared && others.test(name) ? placeholder : value]),
  );
}
