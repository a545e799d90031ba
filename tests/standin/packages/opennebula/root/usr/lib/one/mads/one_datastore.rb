# Stand-in for the datastore driver: it has the method that the image patches, and nothing calls it.
def do_image_action(id, ds, action, stdin) # rubocop:disable Naming/MethodParameterName
  [id, ds, action, stdin]
end
