module SiteRestore
  # Reads OpenNebula's XML without XPath, which takes many times as long for pools with thousands of objects.
  module Xml
    module_function

    # Returns the child elements by name. The last element wins if a name repeats.
    def index_children(element)
      element ? element.element_children.to_h { |child| [child.name, child] } : {}
    end

    # Returns the text of each child element by name.
    def read_texts(element)
      element ? element.element_children.to_h { |child| [child.name, child.text] } : {}
    end

    def read_ids(element)
      element ? element.element_children.map { |child| child.text.to_i } : []
    end
  end
end
