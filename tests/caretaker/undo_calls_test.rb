require 'open3'
require_relative 'support'
Image.load('undo/callers')

# The library that notes calls in oned. A small program logs them as oned does: in pieces, each thread for itself.
class UndoCallsTest < Minitest::Test
  PROGRAM = <<~C.freeze
    #include <pthread.h>
    #include <stdio.h>
    #include <string.h>
    static void piece(const char *text) { fwrite(text, 1, strlen(text), stderr); }
    static void message(const char *level, const char *text) {
      const char *pieces[] = {"Wed Dec 23 19:27:42 2026", " ", "[Z", "0", "]", "[", "ReM", "]", "[", level, "]: ", text};
      flockfile(stderr);
      for (int each = 0; each < 12; each++) piece(pieces[each]);
      putc('\\n', stderr);
      funlockfile(stderr);
    }
    static void *call(void *given) {
      char text[99];
      int id = *(int *)given;
      sprintf(text, "Req:%d UID:0 IP:192.0.2.%d one.user.delete invoked %d", id, id, id);
      message("D", text);
      sprintf(text, "Req:%d UID:0 one.user.delete result %s", id, id % 2 ? "SUCCESS" : "FAILURE");
      message(id % 2 ? "D" : "E", text);
      return NULL;
    }
    int main(void) {
      pthread_t threads[6];
      int ids[] = {0, 1, 2, 3, 4, 5};
      fclose(fopen("#{Image.path('/etc/one/oned.conf')}", "r"));
      message("I", "two\\nlines");
      for (int each = 0; each < 6; each++) pthread_create(threads + each, NULL, call, ids + each);
      for (int each = 0; each < 6; each++) pthread_join(threads[each], NULL);
      return 0;
    }
  C

  def setup
    @folder = Dir.mktmpdir
    File.write("#{@folder}/program.c", PROGRAM)
    build('-shared', '-fPIC', '-o', "#{@folder}/calls.so", *%w[undo/calls.c imports/caller.c].map { |file| "#{ENV.fetch('LIBRARY')}/#{file}" })
    build('-pthread', '-o', "#{@folder}/program", "#{@folder}/program.c")
  end

  def teardown
    FileUtils.rm_rf(@folder) if @folder
  end

  def build(*words)
    out, status = Open3.capture2e('cc', '-Wall', '-Wextra', '-Werror', *words)
    assert_predicate status, :success?, out
  end

  # What it logs at a level, and who has deleted which users.
  def run_at(level)
    File.write(Image.path('/etc/one/oned.conf'), "# DEBUG_LEVEL = 5\nLOG = [\n  SYSTEM = \"std\",\n  DEBUG_LEVEL = #{level} ]\n")
    _, log, = Open3.capture3({ 'LD_PRELOAD' => "#{@folder}/calls.so" }, "#{@folder}/program")
    callers = Undo::Callers.new("#{@folder}/#{level}")
    callers.collect
    [log.scan(/\[(\w)\]: /).flatten.tally, (0..5).map { |id| callers.last('user', id, ['delete'])&.fetch(:address) }, log]
  end

  def test_calls_are_noted_at_every_level_and_the_log_stays_as_it_was_configured
    noted = [nil, '192.0.2.1', nil, '192.0.2.3', nil, '192.0.2.5']
    assert_equal [{ 'I' => 1, 'D' => 9, 'E' => 3 }, noted], run_at(3).first(2)
    assert_equal [{ 'I' => 1, 'E' => 3 }, noted], run_at(2).first(2)
    levels, deletions, log = run_at(0)
    assert_equal [{ 'E' => 3 }, noted, 3], [levels, deletions, log.lines.size]
  end
end
