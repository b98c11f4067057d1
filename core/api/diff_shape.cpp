// SPDX-License-Identifier: MPL-2.0
#include "core/api/diff_shape.h"

namespace core::model::diffs {
namespace {

constexpr Shape kConstraint{"Constraints", "Constraint", Form::set},
    kAffinity{"Affinities", "Affinity", Form::set};

constexpr Shape kCheckParts[] = {
    {"Header", "Header", Form::nested},
    {"CheckRestart", "CheckRestart", Form::one, "", "Grace=0 IgnoreWarnings=false Limit=0"},
};
constexpr Shape kUpstreamParts[] = {
    {"MeshGateway", "MeshGateway"},
    {"Config", "Config", Form::nested},
};
constexpr Shape kProxyParts[] = {
    {"Upstreams", "ConsulUpstreams", Form::set, "", "Datacenter= LocalBindAddress=", kUpstreamParts},
    {"Expose", "Expose", Form::nested},
    {"ExposeConfig", "Expose", Form::nested},
    {"Config", "Config", Form::nested},
};
constexpr Shape kSidecarParts[] = {
    {"Tags", "Tags", Form::texts},
    {"Proxy", "ConsulProxy", Form::one, "", "LocalServiceAddress= LocalServicePort=0", kProxyParts},
};
constexpr Shape kConnectParts[] = {
    {"SidecarService", "SidecarService", Form::one, "", "DisableDefaultTCPCheck=false Port=", kSidecarParts},
    {"SidecarTask", "SidecarTask", Form::nested},
};
constexpr Shape kIngressParts[] = {
    {"Allow", "Allow", Form::texts},
    {"BasicAuth", "BasicAuth", Form::texts},
};
constexpr Shape kServiceParts[] = {
    {"Tags", "Tags", Form::texts},
    {"CanaryTags", "CanaryTags", Form::texts},
    {"Checks", "Check", Form::named, "", "", kCheckParts},
    {"Connect", "ConsulConnect", Form::one, "", "Native=false", kConnectParts},
    {"TaggedAddresses", "TaggedAddresses"},
    {"Weights", "Weights"},
    {"Ingress", "Ingress", Form::set, "", "", kIngressParts},
};
constexpr Shape kService{"Services", "Service", Form::named, "Provider", "Namespace=default", kServiceParts};

constexpr Shape kAllowParts[] = {
    {"Ports", "Ports", Form::texts},
};
constexpr Shape kSegmentParts[] = {
    {"Aliases", "Aliases", Form::texts},
};
constexpr Shape kNetworkParts[] = {
    {"ReservedPorts", "Static Port", Form::set},
    {"DynamicPorts", "Dynamic Port", Form::set, "Value"},
    {"DNS", "DNS", Form::lists},
    {"CNI", "CNIConfig", Form::nested},
    {"Allow", "Allow", Form::set, "", "", kAllowParts},
    {"Segments", "Segment", Form::named, "", "", kSegmentParts},
};
constexpr Shape kNetwork{"Networks", "Network", Form::set, "Device CIDR IP", "", kNetworkParts};

constexpr Shape kParameterizedParts[] = {
    {"MetaRequired", "MetaRequired", Form::texts},
    {"MetaOptional", "MetaOptional", Form::texts},
};
constexpr Shape kPeriodicParts[] = {
    {"Specs", "Specs", Form::texts},
};
constexpr Shape kUiParts[] = {
    {"Links", "Link", Form::set},
};
constexpr Shape kJob[] = {
    {"Datacenters", "Datacenters", Form::texts},
    {"After", "After", Form::texts},
    kConstraint,
    kAffinity,
    {"Periodic", "Periodic", Form::one, "", "Enabled=true ProhibitOverlap=false SpecType=cron TimeZone=UTC",
     kPeriodicParts},
    {"ParameterizedJob", "ParameterizedJob", Form::one, "", "Payload=optional", kParameterizedParts},
    {"UI", "UI", Form::one, "", "", kUiParts},
};

constexpr Shape kVolumeParts[] = {
    {"Create", "Create", Form::nested},
};
constexpr Shape kGroup[] = {
    {"After", "After", Form::texts},
    {"DependsOn", "DependsOn", Form::texts},
    kConstraint,
    kAffinity,
    {"RestartPolicy", "RestartPolicy"},
    {"ReschedulePolicy", "ReschedulePolicy"},
    {"EphemeralDisk", "EphemeralDisk"},
    {"Disconnect", "Disconnect", Form::one, "", "LostAfter=0 Reconcile=best_score Replace=true"},
    {"Update", "Update", Form::one, "Stagger"},
    kNetwork,
    kService,
    {"Volumes", "Volume", Form::named, "", "AccessMode= AttachmentMode= PerAlloc=false ReadOnly=false",
     kVolumeParts},
};

constexpr Shape kResourceParts[] = {
    kNetwork,
    {"Devices", "Device", Form::set, "", "Count=1"},
};
constexpr Shape kVaultParts[] = {
    {"Policies", "Policies", Form::texts},
};
constexpr Shape kIdentityParts[] = {
    {"Audience", "Audience", Form::texts},
};
constexpr Shape kActionParts[] = {
    {"Args", "Args", Form::texts},
};
constexpr Shape kTask[] = {
    kConstraint,
    kAffinity,
    {"Config", "Config", Form::nested},
    {"Resources", "Resources", Form::one, "", "", kResourceParts},
    {"LogConfig", "LogConfig"},
    {"DispatchPayload", "DispatchPayload"},
    {"Artifacts", "Artifact", Form::set, "", "GetterMode=any RelativeDest=local/"},
    kService,
    {"Vault", "Vault", Form::one, "", "ChangeMode=restart ChangeSignal= Env=true Namespace=", kVaultParts},
    {"Identity", "Identity", Form::one, "", "ChangeMode= ChangeSignal= Env=false File=false Filepath= TTL=0",
     kIdentityParts},
    {"Identities", "Identity", Form::named, "",
     "ChangeMode= ChangeSignal= Env=false File=false Filepath= TTL=0", kIdentityParts},
    {"Actions", "Action", Form::named, "", "", kActionParts},
    {"Attachments", "Attach", Form::set},
    {"Templates", "Template", Form::set, "",
     "ChangeMode=restart ChangeSignal= DestPath= EmbeddedTmpl= Envvars=false LeftDelim={{ Perms=0644 "
     "RightDelim=}} "
     "SourcePath= Splay=5000000000 VaultGrace=0"},
};

}  // namespace

const std::span<const Shape> kJobParts(kJob), kGroupParts(kGroup), kTaskParts(kTask);

}  // namespace core::model::diffs
