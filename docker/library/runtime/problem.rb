# Ends a task with a sentence instead of a trace.
class Problem < StandardError; end
