# What NVIDIA's MIG-capable cards can be cut into. Read by policies/geometry.py at build time; what
# that script reads of YAML is one key, list entry or {row} a line, as below.
#
#   labels         every value of nvidia.com/gpu.product, without -SHARED and -MIG-...: the drivers'
#                  names of the card with '-' for blanks. Older drivers leave NVIDIA- out; the table
#                  is searched without it
#   pciIds         optional: device and vendor ID by label, for mig-parted's device-filter. Sources:
#                  modules, parted
#   memoryGiB      nominal memory of the card
#   usableMiB      optional: what a pod gets, by the size in a profile's name; the lowest figure in
#                  listing and the mocks. The largest size stands for the whole GPU too. Only advice
#                  uses it. A missing size counts as the smaller slices that it holds, but at least
#                  as 85 % of its name, or 90 % for the whole GPU
#   computeSlices  G, what the card's compute is divided into
#   memoryUnits    M, what its memory is divided into for placing instances
#   profiles       name     as in resource names: nvidia.com/mig-<name>. The driver's '+' is written '.'
#                  compute  g, compute slices of one instance
#                  units    m, memory units of one instance
#                  max      instances of this profile on one card
#                  starts   units at which an instance may begin
#
# null means unknown, and is never read as zero. A card without placement units is weighed by its
# compute slices and memory alone.
# Profile names are for the memory that current drivers report; the gb in a name moves with it.
#
# Sources: guide = NVIDIA MIG User Guide · mock-a100, mock-a30 = the mock devices of NVIDIA/go-nvml ·
# parted = default configuration and profile tables of NVIDIA/mig-parted · listing = published output
# of nvidia-smi mig -lgip / -lgipp · vgpu = NVIDIA's tables of virtual GPU types · gke = the device
# plugin of GoogleCloudPlatform/container-engine-accelerators · mock-dc = the nvml mock of
# NVIDIA/k8s-test-infra · hyperpod = profile list in the AWS HyperPod CLI · modules = the list of
# products in the README of NVIDIA/open-gpu-kernel-modules, where the labels come from.
# Where placements were seen: A100, A30 (mocks, guide), H100 and RTX PRO 6000 (listings). H200, B200,
# GB200, B300 and GB300 follow the other 7-slice cards. Checked against them on 2026-11-29.
apiVersion: shikiri.dev/v1
kind: MigGeometry
products:
  # Sources: guide, mock-a30, parted.
  - id: A30-24GB
    labels:
      - NVIDIA-A30
    pciIds:
      - NVIDIA-A30: "0x20B710DE"
    memoryGiB: 24
    usableMiB: {6gb: 5836, 12gb: 11672, 24gb: 23344}
    computeSlices: 4
    memoryUnits: 4
    profiles:
      - {name: 1g.6gb,     compute: 1, units: 1, max: 4, starts: [0, 1, 2, 3]}
      - {name: 1g.6gb.me,  compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3]}
      - {name: 2g.12gb,    compute: 2, units: 2, max: 2, starts: [0, 2]}
      - {name: 2g.12gb.me, compute: 2, units: 2, max: 1, starts: [0, 2]}
      - {name: 4g.24gb,    compute: 4, units: 4, max: 1, starts: [0]}

  # Sources: guide, mock-a100, parted, modules. 1g.10gb needs R525; the name is that of another slice on
  # the 80 GB card.
  - id: A100-40GB
    labels:
      - NVIDIA-A100-SXM4-40GB
      - NVIDIA-A100-PCIE-40GB
      - NVIDIA-A100-PG509-200
      - NVIDIA-A800-SXM4-40GB
      - NVIDIA-A800-40GB-Active
    pciIds:
      - NVIDIA-A100-SXM4-40GB: "0x20B010DE"
      - NVIDIA-A100-PCIE-40GB: "0x20F110DE"
      - NVIDIA-A100-PG509-200: "0x20B010DE"
      - NVIDIA-A800-SXM4-40GB: "0x20BD10DE"
      - NVIDIA-A800-40GB-Active: "0x20F610DE"
    memoryGiB: 40
    usableMiB: {5gb: 4864, 10gb: 9856, 20gb: 19968, 40gb: 40192}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.5gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.5gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.10gb,   compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.10gb,   compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.20gb,   compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.20gb,   compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.40gb,   compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, mock-a100, parted, modules.
  - id: A100-80GB
    labels:
      - NVIDIA-A100-SXM4-80GB
      - NVIDIA-A100-80GB-PCIe
      - NVIDIA-PG509-210
      - NVIDIA-A800-SXM4-80GB
      - NVIDIA-A800-80GB-PCIe
      - NVIDIA-A800-80GB-PCIe-LC
    pciIds:
      - NVIDIA-A100-SXM4-80GB: "0x20B210DE"
      - NVIDIA-A100-80GB-PCIe: "0x20B510DE"
      - NVIDIA-PG509-210: "0x20B210DE"
      - NVIDIA-A800-SXM4-80GB: "0x20F310DE"
      - NVIDIA-A800-80GB-PCIe: "0x20F510DE"
      - NVIDIA-A800-80GB-PCIe-LC: "0x20F510DE"
    memoryGiB: 80
    usableMiB: {10gb: 9728, 20gb: 19968, 40gb: 40192, 80gb: 80384}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.10gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.10gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.20gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.20gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.40gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.40gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.80gb,    compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, parted, listing (lgip and lgipp), node labels of the operator documentation, modules.
  - id: H100-80GB-SXM
    labels:
      - NVIDIA-H100-80GB-HBM3
      - NVIDIA-H800
    pciIds:
      - NVIDIA-H100-80GB-HBM3: "0x233010DE"
      - NVIDIA-H800: "0x232410DE"
    memoryGiB: 80
    usableMiB: {10gb: 9984, 20gb: 19968, 40gb: 40192, 80gb: 81152}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.10gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.10gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.20gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.20gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.40gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.40gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.80gb,    compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, parted, modules.
  - id: H100-80GB-PCIe
    labels:
      - NVIDIA-H100-PCIe
      - NVIDIA-H800-PCIe
    pciIds:
      - NVIDIA-H100-PCIe: "0x233110DE"
      - NVIDIA-H800-PCIe: "0x232210DE"
    memoryGiB: 80
    usableMiB: {10gb: 9984, 20gb: 19968, 40gb: 40192, 80gb: 81152}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.10gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.10gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.20gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.20gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.40gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.40gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.80gb,    compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, parted, modules, listing of an H100 NVL. Early drivers wrote 1g.11gb, 2g.22gb, 3g.44gb;
  # those names are not taken for these. The label of the 94 GB SXM5 card is unknown to us.
  - id: H100-94GB
    labels:
      - NVIDIA-H100-NVL
      - NVIDIA-H800-NVL
    pciIds:
      - NVIDIA-H100-NVL: "0x232110DE"
      - NVIDIA-H800-NVL: "0x233A10DE"
    memoryGiB: 94
    usableMiB: {12gb: 10880, 24gb: 22016, 47gb: 47232, 94gb: 94848}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.12gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.12gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.24gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.24gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.47gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.47gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.94gb,    compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, parted, modules. H100 96 GB and GH200 with 96 GB of HBM (its names count the CPU's
  # memory).
  - id: H100-96GB
    labels:
      - NVIDIA-GH200-120GB
      - NVIDIA-GH200-480GB
    pciIds:
      - NVIDIA-GH200-120GB: "0x234210DE"
      - NVIDIA-GH200-480GB: "0x234210DE"
    memoryGiB: 96
    usableMiB: {12gb: 11264, 24gb: 23552, 48gb: 47616, 96gb: 95232}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.12gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.12gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.24gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.24gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.48gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.48gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.96gb,    compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: parted, and modules for the label. A data centre part.
  - id: PG506-96GB
    labels:
      - NVIDIA-PG506-232
    pciIds:
      - NVIDIA-PG506-232: "0x20B610DE"
    memoryGiB: 96
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.12gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.12gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.24gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.24gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.48gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.48gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.96gb,    compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, parted, modules.
  - id: GH200-144GB
    labels:
      - NVIDIA-GH200-144G-HBM3e
    pciIds:
      - NVIDIA-GH200-144G-HBM3e: "0x234810DE"
    memoryGiB: 144
    usableMiB: {18gb: 17920, 36gb: 36096}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.18gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.18gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.36gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.36gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.72gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.72gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.144gb,   compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: vgpu, parted, guide.
  - id: H20-96GB
    labels:
      - NVIDIA-H20
    pciIds:
      - NVIDIA-H20: "0x232910DE"
    memoryGiB: 96
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.12gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.12gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.24gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.24gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.48gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.48gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.96gb,    compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: vgpu alone for the profiles, so those are unverified; modules for the label.
  - id: H20-141GB
    labels:
      - NVIDIA-H20-3e
    pciIds:
      - NVIDIA-H20-3e: "0x232C10DE"
    memoryGiB: 141
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.18gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.18gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.35gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.35gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.71gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.71gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.141gb,   compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, parted, gke, listing (lgip, no placements): starts by analogy with H100.
  - id: H200-141GB
    labels:
      - NVIDIA-H200
      - NVIDIA-H200-NVL
    pciIds:
      - NVIDIA-H200: "0x233510DE"
      - NVIDIA-H200-NVL: "0x233B10DE"
    memoryGiB: 141
    usableMiB: {18gb: 16384, 35gb: 33024, 71gb: 71168, 141gb: 143360}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.18gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.18gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.35gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.35gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.71gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.71gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.141gb,   compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, parted, gke, listing (lgip, no placements): starts by analogy with H100.
  - id: B200-180GB
    labels:
      - NVIDIA-B200
    pciIds:
      - NVIDIA-B200: "0x290110DE"
    memoryGiB: 180
    usableMiB: {23gb: 20992, 45gb: 45312, 180gb: 182784}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.23gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.23gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.45gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.45gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.90gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.90gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.180gb,   compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: parted, hyperpod, guide, modules. Starts by analogy.
  - id: B300
    labels:
      - NVIDIA-B300
      - NVIDIA-B300-SXM6-AC
    pciIds:
      - NVIDIA-B300: "0x318210DE"
      - NVIDIA-B300-SXM6-AC: "0x318210DE"
    memoryGiB: 269
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.34gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.34gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.67gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.67gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.135gb,   compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.135gb,   compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.269gb,   compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: parted, gke, mock-dc, listing (lgip, no placements). Other drivers have written 1g.24gb
  # and 7g.189gb; those names are not taken for these.
  - id: GB200
    labels:
      - NVIDIA-GB200
    pciIds:
      - NVIDIA-GB200: "0x294110DE"
    memoryGiB: 186
    usableMiB: {23gb: 20480, 47gb: 46592}
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.23gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.23gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.47gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.47gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.93gb,    compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.93gb,    compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.186gb,   compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: parted, mock-dc, guide, modules. Starts from the mock.
  - id: GB300
    labels:
      - NVIDIA-GB300
    pciIds:
      - NVIDIA-GB300: "0x31C210DE"
    memoryGiB: 278
    computeSlices: 7
    memoryUnits: 8
    profiles:
      - {name: 1g.35gb,    compute: 1, units: 1, max: 7, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.35gb.me, compute: 1, units: 1, max: 1, starts: [0, 1, 2, 3, 4, 5, 6]}
      - {name: 1g.70gb,    compute: 1, units: 2, max: 4, starts: [0, 2, 4, 6]}
      - {name: 2g.70gb,    compute: 2, units: 2, max: 3, starts: [0, 2, 4]}
      - {name: 3g.139gb,   compute: 3, units: 4, max: 2, starts: [0, 4]}
      - {name: 4g.139gb,   compute: 4, units: 4, max: 1, starts: [0]}
      - {name: 7g.278gb,   compute: 7, units: 8, max: 1, starts: [0]}

  # Sources: guide, parted, gke, listing (lgip and lgipp), modules. A unit is a twelfth of the memory.
  # Only one .me.all fits on a card, beside -me slices (inferred from the engine counts).
  - id: RTX-PRO-6000-Blackwell
    labels:
      - NVIDIA-RTX-PRO-6000-Blackwell-Server-Edition
      - NVIDIA-RTX-PRO-6000-Blackwell-Workstation-Edition
      - NVIDIA-RTX-PRO-6000-Blackwell-Max-Q-Workstation-Edition
    pciIds:
      - NVIDIA-RTX-PRO-6000-Blackwell-Server-Edition: "0x2BB510DE"
      - NVIDIA-RTX-PRO-6000-Blackwell-Workstation-Edition: "0x2BB110DE"
      - NVIDIA-RTX-PRO-6000-Blackwell-Max-Q-Workstation-Edition: "0x2BB410DE"
    memoryGiB: 96
    usableMiB: {24gb: 23680}
    computeSlices: 4
    memoryUnits: 12
    profiles:
      - {name: 1g.24gb,        compute: 1, units: 3, max: 4, starts: [0, 3, 6, 9]}
      - {name: 1g.24gb.me,     compute: 1, units: 3, max: 1, starts: [0, 3, 6, 9]}
      - {name: 1g.24gb.gfx,    compute: 1, units: 3, max: 4, starts: [0, 3, 6, 9]}
      - {name: 1g.24gb.me.all, compute: 1, units: 3, max: 1, starts: [0, 3, 6, 9]}
      - {name: 1g.24gb-me,     compute: 1, units: 3, max: 4, starts: [0, 3, 6, 9]}
      - {name: 2g.48gb,        compute: 2, units: 6, max: 2, starts: [0, 6]}
      - {name: 2g.48gb.gfx,    compute: 2, units: 6, max: 2, starts: [0, 6]}
      - {name: 2g.48gb.me.all, compute: 2, units: 6, max: 1, starts: [0, 6]}
      - {name: 2g.48gb-me,     compute: 2, units: 6, max: 2, starts: [0, 6]}
      - {name: 4g.96gb,        compute: 4, units: 12, max: 1, starts: [0]}
      - {name: 4g.96gb.gfx,    compute: 4, units: 12, max: 1, starts: [0]}

  # Sources: guide, parted, modules. The first two disagree on how many instances there can be; where they
  # may start is unknown. computeSlices is that of the largest profile.
  - id: RTX-PRO-5000-Blackwell
    labels:
      - NVIDIA-RTX-PRO-5000-Blackwell
    pciIds:
      - NVIDIA-RTX-PRO-5000-Blackwell: "0x2BB310DE"
    memoryGiB: 48
    computeSlices: 4
    memoryUnits: null
    profiles:
      - {name: 1g.12gb,     compute: 1, units: null, max: 1, starts: null}
      - {name: 1g.12gb.me,  compute: 1, units: null, max: 1, starts: null}
      - {name: 1g.12gb.gfx, compute: 1, units: null, max: 1, starts: null}
      - {name: 1g.12gb-me,  compute: 1, units: null, max: 3, starts: null}
      - {name: 2g.24gb-me,  compute: 2, units: null, max: 1, starts: null}
      - {name: 4g.48gb,     compute: 4, units: null, max: 1, starts: null}
      - {name: 4g.48gb.gfx, compute: 4, units: null, max: 1, starts: null}

  # Sources: vgpu for the names, guide for "at most two", modules for the labels; the rest is unknown, and
  # so is whether the server edition can be cut.
  - id: RTX-PRO-4500-Blackwell
    labels:
      - NVIDIA-RTX-PRO-4500-Blackwell
      - NVIDIA-RTX-PRO-4500-Blackwell-Server-Edition
    memoryGiB: 32
    computeSlices: 2
    memoryUnits: null
    profiles:
      - {name: 1g.16gb, compute: 1, units: null, max: 2, starts: null}
      - {name: 2g.32gb, compute: 2, units: null, max: 1, starts: null}

  # Source: guide, which says "two instances" and no more. Without profiles nothing can be weighed.
  - id: Thor-iGPU
    labels: []
    memoryGiB: null
    computeSlices: null
    memoryUnits: null
    profiles: []
