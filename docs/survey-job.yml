# A survey in 100 parts, for Kubernetes. It needs an image with the command, and a volume that all parts can write to.
apiVersion: batch/v1
kind: Job
metadata:
  name: survey
spec:
  completions: 100
  parallelism: 20
  completionMode: Indexed
  # After six hours, Kubernetes stops the parts that are left. Raise this for a larger survey.
  activeDeadlineSeconds: 21600
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: survey
          image: example/replicascope
          command: ["sh", "-c"]
          args:
            - |
              part=$((JOB_COMPLETION_INDEX + 1))
              replicascope survey /data/mine.json --seeds 0..1000000 --shard $part/100 -o /data/part-$part.json
          volumeMounts:
            - { name: data, mountPath: /data }
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: data }
