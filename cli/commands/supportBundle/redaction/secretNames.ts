export const mask = "[secret]";

/** Endings of names whose value is a secret. */
const secretEnding = String.raw`(?:passw(?:or)?d|passphrase|token|secret|credentials?|(?<![a-z])(?:pass|pwd?)|_community|(?:private|access|api|secret|user|account)[-_]?key(?:[-_]?id)?)`;
const secretName = new RegExp(`(?:${secretEnding}|(?<![a-z])auth|_key)$`, "i");

/** Component inputs that name a Kubernetes Secret instead of holding a secret. */
const referenceName = /^(existing|certificate|tls)Secret$/;

/** Returns true if the name of a field, variable or attribute suggests that its value is a secret. */
export function isSecretName(name: string): boolean {
  return secretName.test(name) && !referenceName.test(name);
}

const publicWord =
  /^(true|false|yes|no|null|none|ldap|saml|root|admin|oneadmin|serveradmin|opennebula)$/i;

/** Returns true for a switch or standard name. Masking it would garble the bundle, and the context would reveal it. */
export function isPublicWord(value: string): boolean {
  return publicWord.test(value);
}

/** Matches a secret's name and what separates it from a quoted value. Kubernetes writes `secret "NAME" not found`. */
const beforeQuote = String.raw`${secretEnding}(?:\\*["'])?(?: ?(?:=>?|:) ?|\(|(?<!secret) )`;

/** Notations of secrets. The first group matches the context and the second the secret, which a log may have cut off. */
const notations = [
  String.raw`(${beforeQuote}")((?:\\.|[^"\\\n])+)`,
  String.raw`(${beforeQuote}\\+")((?:(?!\\+").)+)`,
  String.raw`(${beforeQuote}')([^'\n]+)`,
  String.raw`(${beforeQuote}&quot;)((?:(?!&quot;).)+)`,
  String.raw`(${secretEnding}(?:=| = ))(?![\\"'>]|&quot;)(\S+)`,
  String.raw`(${secretEnding}: )(?![\\"']|yes\)|no\))(\S+)$`,
  String.raw`(--[a-z-]{0,30}${secretEnding} )(?![-\\"'])(\S+)`,
  String.raw`(${secretEnding}><!\[CDATA\[)((?:(?!\]\]>).)+)`,
  String.raw`(<\w{0,60}${secretEnding}>)([^<\n]+)`,
  String.raw`(://)([^\s/@:]*:[^\s/]+)(?=@)`,
  String.raw`(authorization"?: "?(?:basic|bearer|token) )([^\s"]+)`,
  String.raw`(PRIVATE KEY-----)((?<=BEGIN[A-Z ]{1,30}-----)(?:(?:\\+n|\s)+(?:\d{4}-\S+ )?[A-Za-z0-9+/=]+(?=\\|\s|$))+)`,
].map((source) => new RegExp(source, "gim"));

/** Returns the values that a text presents as secrets, such as the value in `PASSWORD="value"`. */
export function findLabeledSecrets(text: string): string[] {
  return notations.flatMap((notation) =>
    [...text.matchAll(notation)].flatMap(([, , value]) => value ?? []),
  );
}

/** Masks the values that a text presents as secrets, and base64 text that contains such a value. */
export function maskLabeledSecrets(text: string): string {
  const masked = notations.reduce(
    (result, notation) =>
      result.replace(notation, (all, context: string, value: string) =>
        /^(true|false|yes|no)[,.;)]?$/i.test(value) ? all : context + mask,
      ),
    text,
  );
  // OpenNebula passes whole templates to its drivers in base64, and logs the command line if a driver fails.
  return masked.replace(/(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{40,}={0,2}/g, (encoded) =>
    findLabeledSecrets(Buffer.from(encoded, "base64").toString()).length > 0 ? mask : encoded,
  );
}
