# Lets Argo CD show whether shikiri's custom resources are in effect:
#   kubectl -n argocd patch configmap argocd-cm --patch-file deploy/argocd-health.yaml
data:
  resource.customizations.health.shikiri.dev_Tenant: &health |
    local status = obj.status or {}
    if status.observedGeneration == obj.metadata.generation then
      for _, condition in ipairs(status.conditions or {}) do
        if condition.type == "Ready" and condition.status == "True" then
          return {status = "Healthy", message = condition.message}
        elseif condition.type == "Ready" then
          return {status = "Degraded", message = condition.message}
        end
      end
    end
    return {status = "Progressing", message = "waiting for shikirid"}
  resource.customizations.health.shikiri.dev_Grant: *health
  resource.customizations.health.shikiri.dev_MigPool: *health
  resource.customizations.health.shikiri.dev_NodeFacts: *health
  resource.customizations.health.shikiri.dev_NodePool: *health
  resource.customizations.health.shikiri.dev_PriorityBand: *health
  resource.customizations.health.shikiri.dev_TrustDomain: *health
