name: Feature request
description: Suggest a new feature or an improvement
labels: [wish]
body:
  - type: textarea
    id: goal
    attributes:
      label: What problem do you want to solve?
      description: Describe the use case rather than the implementation.
    validations:
      required: true
  - type: textarea
    id: today
    attributes:
      label: What is your current workaround?
