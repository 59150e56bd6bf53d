apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: "* * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 30
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: report
              image: python:3
              command:
                - python3
                - -c
                - |
                  from urllib.request import urlopen
                  print(len(urlopen("http://web/", timeout=10).readlines()), "entries")
