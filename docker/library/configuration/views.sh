# shellcheck shell=bash
# Adapts the tabs of Sunstone's views to the services that run.

readonly VIEWS=fireedge/sunstone/views

# add_service_template_tab DIRECTORY: oned lets users create service templates, but only the administrators' view offers that
add_service_template_tab() {
  local view tab=service-template-tab.yaml
  [[ -e $1/$VIEWS/admin/$tab ]] || return 0
  for view in groupadmin user; do
    cp "$1/$VIEWS/admin/$tab" "$1/$VIEWS/$view/$tab"
  done
}

# remove_unused_tabs DIRECTORY: must follow the user's settings, which may name these files
remove_unused_tabs() {
  [[ " ${OPENNEBULA_OPTIONAL_SERVICES:-} " == *' oneks '* ]] || rm -f "$1/$VIEWS"/*/{oneks,onellm-*}-tab.yaml
  [[ " ${OPENNEBULA_OPTIONAL_SERVICES:-} " == *' oneform '* ]] || rm -f "$1/$VIEWS"/*/{driver,provider}-tab.yaml
}
