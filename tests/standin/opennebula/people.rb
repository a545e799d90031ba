module Standin
  # What oned says of users and groups.
  module People
    private

    def user_info(id, *)
      id = @user || 0 if id == -1
      user = find('user', id)
      "<USER><ID>#{id}</ID>#{Item.tags(user.fields)}<TEMPLATE>#{Item.tags(user.template)}</TEMPLATE>#{user.more}</USER>"
    end

    def acl_info = '<ACL_POOL/>'

    def userpool_info(*) = with_quotas('user', 'USER')

    def grouppool_info(*) = with_quotas('group', 'GROUP')

    # Quotas are beside their owners, and those for all at the end.
    def with_quotas(kind, name)
      each = @objects[kind].sort_by { |id, _| -id }.map do |id, owner|
        "<#{name}><ID>#{id}</ID>#{Item.tags(owner.fields)}<TEMPLATE>#{Item.tags(owner.template)}</TEMPLATE></#{name}><QUOTAS><ID>#{id}</ID>#{owner.more}</QUOTAS>"
      end
      "<#{name}_POOL>#{each.join}<DEFAULT_#{name}_QUOTAS>#{@settings['quotas'][kind]}</DEFAULT_#{name}_QUOTAS></#{name}_POOL>"
    end
  end
end
