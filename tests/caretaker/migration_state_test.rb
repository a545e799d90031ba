require 'minitest/mock'
require_relative 'support'
Image.load('migration/state')

class MigrationStateTest < Minitest::Test
  READABLE = -> { { isEmpty: false } }
  DAMAGED = -> { raise Migration::Failure, 'a table is missing' }

  def test_reads_the_content_of_a_complete_database
    assert_includes describe_server, :isEmpty
    assert_includes describe_server(note: ''), :isEmpty
    assert_includes describe_server(note: 'back-1', loaded: 'back-1'), :isEmpty
  end

  def test_skips_the_content_after_an_interrupted_load
    refute_includes describe_server(note: 'back-2', loaded: 'back-1'), :isEmpty
  end

  def test_fails_for_missing_tables_after_a_finished_load
    assert_raises(Migration::Failure) { describe_server(loaded: 'back-1', content: DAMAGED) }
  end

  private

  def describe_server(note: nil, loaded: nil, content: READABLE)
    describe_with([Migration::Fence, :read, { 'load' => note }],
                  [Migration::Rollback, :read_loaded, loaded],
                  [Migration::Server, :read_version, '7.4.0'], [Migration::Database, :mysql?, false],
                  [Migration::State, :identify, {}], [Migration::State, :describe_content, content])
  end

  def describe_with(*stubs)
    return Migration::State.describe if stubs.empty?

    object, name, result = stubs.first
    object.stub(name, result) { describe_with(*stubs.drop(1)) }
  end
end
