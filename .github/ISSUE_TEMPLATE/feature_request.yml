name: Something is missing
description: You want to do something that this package can't do yet
labels: [wish]
body:
  - type: textarea
    id: goal
    attributes:
      label: What do you want to reach?
      description: What your users or your company need, more than how to build it.
    validations:
      required: true
  - type: textarea
    id: today
    attributes:
      label: How do you do it today?
