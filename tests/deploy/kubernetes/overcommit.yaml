# Divides the CPU requests of all containers but sidecars by five, so that several parts fit on two cores.
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: overcommit}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  matchConditions:
    - {name: on-the-real-host, expression: "!has(object.spec.nodeSelector)"}
  failurePolicy: Fail
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          object.spec.containers.transformList(index, container, JSONPatch{
            op: "replace",
            path: "/spec/containers/" + string(index) + "/resources/requests/cpu",
            value: string(int(container.resources.requests.cpu.replace("m", "")) / 5) + "m"
          })
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: overcommit}
spec: {policyName: overcommit}
