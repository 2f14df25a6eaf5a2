name: A wrong verdict
description: A broken set-up passed, or a healthy one failed or was blocked.
body:
  - type: textarea
    id: result
    attributes:
      label: What came out
      description: Paste the command or the workflow's step, and the result that it printed.
      render: text
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What is right
      description: Say which verdict you expected, and how you know.
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: The report folder
      description: Attach it as a ZIP file, because it lets us judge the run again. It describes your set-up, and redaction can miss a secret, so read it first.
