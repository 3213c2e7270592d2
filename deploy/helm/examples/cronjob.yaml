# Kubernetes may start a job twice, or while the last one still runs on a host that it cannot reach. The lock lets one work
# at a time. A pod that finds it held fails, and is retried. Do not turn that into a success with --conflict-exit-code 0: the
# holder may be an earlier pod of this job that has failed. --wait is for the nodes, which a new pod may not reach at first.
# The image has the program redlock beside the application.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
spec:
  schedule: "0 3 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: report
              image: my-app:1
              command: [redlock, run, --wait-settling, --wait, 2m, --max-hold, 1h, report, --, ./report]
              resources:
                requests: {cpu: 50m, memory: 32Mi}
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: redlock, mountPath: /etc/redlock, readOnly: true}
          volumes:
            - name: redlock
              projected:
                defaultMode: 0440
                sources:
                  - configMap: {name: redlock}
                  - secret: {name: redlock-passwords, items: [{key: locker, path: locker}]}
