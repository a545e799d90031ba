module Undo
  # Images. OpenNebula deletes the file with the record, so it has to be there again first.
  module Images
    TRIES = 5
    SOURCE = %r{<SOURCE>(?:<!\[CDATA\[)?([^\]<]+)}.freeze
    # A disabled one stays that.
    READY, DISABLED = '1', '3'

    private

    def lost_file(row)
      source, store = %w[SOURCE DATASTORE_ID].map { |name| Nokogiri::XML(row['body'], &:huge).at_xpath("/IMAGE/#{name}").text }
      return "its datastore #{store} no longer exists" if @tables.row('datastore_pool', store).nil?

      # Who deletes one of two images with the same file would delete that.
      other = @tables.rows('image_pool').values.find { |one| one['oid'] != row['oid'] && one['body'][SOURCE, 1] == source }
      return "image #{other['oid']} #{other['name']} now uses its file" if other

      "its file #{source} is missing: first restore the file from an image backup, as described in docs/backup/undo.md" unless File.exist?(source)
    end

    # No machine uses it.
    def make_image(id, row, body)
      empty(body, 'VMS', 'CLONES', 'APP_CLONES')
      body.at_xpath('RUNNING_VMS').content = '0'
      state = body.at_xpath('STATE')
      state.content = READY unless state.text == DISABLED
      insert('image_pool', row, body)
      complete_image(id, row)
    end

    # No call adds an image to the list of its datastore. oned may write that at the same time, so it is looked at again.
    def complete_image(id, row)
      store = Nokogiri::XML(row['body'], &:huge).at_xpath('/IMAGE/DATASTORE_ID').text.to_i
      TRIES.times do
        body = @tables.row('datastore_pool', store)['body']
        break if ids(body, 'IMAGES/ID').include?(id)

        @writer.exchange('datastore_pool', "oid = #{store}", 'body', body, body.sub('</IMAGES>', "<ID>#{id}</ID></IMAGES>"))
      end
      count('user', row['uid'].to_i)
      count('group', row['gid'].to_i)
    end
  end
end
