#include "shikiri/core/cloud_table.h"

#include <string.h>

#include "shikiri/base/str.h"

#define FRACTION  NULL, 0
#define P4        "Tesla-P4", 8
#define P100      "Tesla-P100-PCIE-16GB", 16
#define V100_PCIE "Tesla-V100-PCIE-16GB", 16
#define V100_16   "Tesla-V100-SXM2-16GB", 16
#define V100_32   "Tesla-V100-SXM2-32GB", 32
#define T4        "Tesla-T4", 16
#define T4G       "NVIDIA-T4G", 16
#define A10       "NVIDIA-A10-24Q", 24
#define A10G      "NVIDIA-A10G", 24
#define L4        "NVIDIA-L4", 24
#define L40S      "NVIDIA-L40S", 48
#define A100_40   "NVIDIA-A100-SXM4-40GB", 40
#define A100_80   "NVIDIA-A100-SXM4-80GB", 80
#define A100_PCIE "NVIDIA-A100-80GB-PCIe", 80
#define H100      "NVIDIA-H100-80GB-HBM3", 80
#define H100_NVL  "NVIDIA-H100-NVL", 94
#define H200      "NVIDIA-H200", 141
#define B200      "NVIDIA-B200", 180
#define B300      "NVIDIA-B300", 269
#define GB200     "NVIDIA-GB200", 186
#define RTX_4500  "NVIDIA-RTX-PRO-4500-Blackwell", 32
#define RTX_6000  "NVIDIA-RTX-PRO-6000-Blackwell-Server-Edition", 96

/* Values of node.kubernetes.io/instance-type. Most EC2 rows are from the instance type reference of
 * aws/karpenter-provider-aws, and most Compute Engine rows from
 * GoogleCloudPlatform/cluster-toolkit. */
static const struct shk_cloud_gpus instance_types[] = {
    /* Amazon EC2 */
    {"g4dn.xlarge g4dn.2xlarge g4dn.4xlarge g4dn.8xlarge g4dn.16xlarge", T4, 1},
    {"g4dn.12xlarge", T4, 4},
    {"g4dn.metal", T4, 8},
    {"g5.xlarge g5.2xlarge g5.4xlarge g5.8xlarge g5.16xlarge", A10G, 1},
    {"g5.12xlarge g5.24xlarge", A10G, 4},
    {"g5.48xlarge", A10G, 8},
    {"g6.xlarge g6.2xlarge g6.4xlarge g6.8xlarge g6.16xlarge", L4, 1},
    {"g6.12xlarge g6.24xlarge", L4, 4},
    {"g6.48xlarge", L4, 8},
    {"g6e.xlarge g6e.2xlarge g6e.4xlarge g6e.8xlarge g6e.16xlarge", L40S, 1},
    {"g6e.12xlarge g6e.24xlarge", L40S, 4},
    {"g6e.48xlarge", L40S, 8},
    {"g5g.xlarge g5g.2xlarge g5g.4xlarge g5g.8xlarge", T4G, 1},
    {"g5g.16xlarge g5g.metal", T4G, 2},
    {"gr6.4xlarge gr6.8xlarge", L4, 1},
    {"g6f.large g6f.xlarge g6f.2xlarge g6f.4xlarge gr6f.4xlarge", FRACTION, 0},
    {"g7.2xlarge g7.4xlarge g7.8xlarge", RTX_4500, 1},
    {"g7.12xlarge", RTX_4500, 2},
    {"g7.24xlarge", RTX_4500, 4},
    {"g7.48xlarge", RTX_4500, 8},
    {"g7e.2xlarge g7e.4xlarge g7e.8xlarge", RTX_6000, 1},
    {"g7e.12xlarge", RTX_6000, 2},
    {"g7e.24xlarge", RTX_6000, 4},
    {"g7e.48xlarge", RTX_6000, 8},
    {"p3.2xlarge", V100_16, 1},
    {"p3.8xlarge", V100_16, 4},
    {"p3.16xlarge", V100_16, 8},
    {"p5.4xlarge", H100, 1},
    {"p5.48xlarge", H100, 8},
    {"p3dn.24xlarge", V100_32, 8},
    {"p4d.24xlarge", A100_40, 8},
    {"p4de.24xlarge", A100_80, 8},
    {"p5e.48xlarge p5en.48xlarge", H200, 8},
    {"p6-b200.48xlarge", B200, 8},
    {"p6-b300.48xlarge", B300, 8},
    /* Google Compute Engine */
    {"g2-standard-4 g2-standard-8 g2-standard-12 g2-standard-16 g2-standard-32", L4, 1},
    {"g2-standard-24", L4, 2},
    {"g2-standard-48", L4, 4},
    {"g2-standard-96", L4, 8},
    {"g4-standard-6 g4-standard-12 g4-standard-24", FRACTION, 0},
    {"g4-standard-48", RTX_6000, 1},
    {"g4-standard-96", RTX_6000, 2},
    {"g4-standard-192", RTX_6000, 4},
    {"g4-standard-384", RTX_6000, 8},
    {"a2-highgpu-1g", A100_40, 1},
    {"a2-highgpu-2g", A100_40, 2},
    {"a2-highgpu-4g", A100_40, 4},
    {"a2-highgpu-8g", A100_40, 8},
    {"a2-ultragpu-1g", A100_80, 1},
    {"a2-ultragpu-2g", A100_80, 2},
    {"a2-ultragpu-4g", A100_80, 4},
    {"a2-ultragpu-8g", A100_80, 8},
    {"a3-highgpu-1g", H100, 1},
    {"a3-highgpu-2g", H100, 2},
    {"a3-highgpu-4g", H100, 4},
    {"a3-highgpu-8g", H100, 8},
    {"a2-megagpu-16g", A100_40, 16},
    {"a3-megagpu-8g a3-edgegpu-8g", H100, 8},
    {"a3-ultragpu-8g", H200, 8},
    {"a4-highgpu-8g a4-highgpu-8g-lowmem", B200, 8},
    {"a4x-highgpu-4g a4x-highgpu-4g-nolssd", GB200, 4},
    /* Azure */
    {"Standard_NC4as_T4_v3 Standard_NC8as_T4_v3 Standard_NC16as_T4_v3", T4, 1},
    {"Standard_NC64as_T4_v3", T4, 4},
    {"Standard_NC6s_v3", V100_PCIE, 1},
    {"Standard_NC12s_v3", V100_PCIE, 2},
    {"Standard_NC24s_v3 Standard_NC24rs_v3", V100_PCIE, 4},
    {"Standard_NC24ads_A100_v4", A100_PCIE, 1},
    {"Standard_NC48ads_A100_v4", A100_PCIE, 2},
    {"Standard_NC96ads_A100_v4", A100_PCIE, 4},
    {"Standard_NC40ads_H100_v5 Standard_NCC40ads_H100_v5", H100_NVL, 1},
    {"Standard_NC80adis_H100_v5", H100_NVL, 2},
    {"Standard_NV36ads_A10_v5 Standard_NV36adms_A10_v5", A10, 1},
    {"Standard_NV72ads_A10_v5", A10, 2},
    {"Standard_ND40rs_v2", V100_32, 8},
    {"Standard_ND96asr_v4", A100_40, 8},
    {"Standard_ND96amsr_A100_v4", A100_80, 8},
    {"Standard_ND96isr_H100_v5", H100, 8},
    {"Standard_ND96isr_H200_v5", H200, 8},
};

/* Values of GKE's gke-accelerator (nvidia-...), EKS's instance-gpu-name and CoreWeave's class.
 * EKS's "a100" and "v100" each stand for two products, so those need the instance type. */
static const struct shk_cloud_gpus accelerators[] = {
    {"nvidia-tesla-p4", P4, 4},
    {"nvidia-tesla-p100", P100, 4},
    {"nvidia-tesla-v100 Tesla_V100_NVLINK", V100_16, 8},
    {"nvidia-tesla-t4", T4, 4},
    {"t4", T4, 8},
    {"t4g", T4G, 2},
    {"a10g", A10G, 8},
    {"nvidia-l4 l4", L4, 8},
    {"l40s", L40S, 8},
    {"nvidia-tesla-a100 A100_NVLINK", A100_40, 16},
    {"nvidia-a100-80gb A100_NVLINK_80GB", A100_80, 8},
    {"nvidia-h100-80gb nvidia-h100-mega-80gb h100 H100_NVLINK_80GB", H100, 8},
    {"nvidia-h200-141gb h200", H200, 8},
    {"nvidia-b200 b200", B200, 8},
    {"b300", B300, 8},
    {"nvidia-gb200", GB200, 4},
    {"rtx-pro-4500", RTX_4500, 8},
    {"nvidia-rtx-pro-6000 rtx-pro-server-6000", RTX_6000, 8},
    {"H100_PCIE", "NVIDIA-H100-PCIe", 80, 8},
    {"A100_PCIE_40GB", "NVIDIA-A100-PCIE-40GB", 40, 8},
    {"A100_PCIE_80GB", A100_PCIE, 8},
    {"L40", "NVIDIA-L40", 48, 8},
    {"A40", "NVIDIA-A40", 48, 8},
    {"RTX_A6000", "NVIDIA-RTX-A6000", 48, 8},
    {"RTX_A5000", "NVIDIA-RTX-A5000", 24, 8},
    {"RTX_A4000", "NVIDIA-RTX-A4000", 16, 7},
};

/* Azure's size names are not case-sensitive. */
static bool is_same_name(const char *listed, size_t len, const char *name)
{
	for (size_t i = 0; i < len; i++) {
		bool is_letter = (listed[i] | 0x20) >= 'a' && (listed[i] | 0x20) <= 'z';

		if (name[i] != listed[i] && !(is_letter && name[i] == (listed[i] ^ 0x20)))
			return false;
	}
	return name[len] == '\0';
}

static bool lists(const char *names, const char *name)
{
	while (*names) {
		size_t len = strcspn(names, " ");

		if (is_same_name(names, len, name))
			return true;
		names += len + (names[len] == ' ');
	}
	return false;
}

static const struct shk_cloud_gpus *find(const struct shk_cloud_gpus *rows, size_t n,
					 const char *name)
{
	for (size_t i = 0; name && i < n; i++) {
		if (lists(rows[i].names, name))
			return &rows[i];
	}
	return NULL;
}

const struct shk_cloud_gpus *shk_cloud_instance_type(const char *name)
{
	if (name && shk_str_starts(name, "ml.")) /* SageMaker HyperPod */
		name += strlen("ml.");
	return find(instance_types, sizeof instance_types / sizeof instance_types[0], name);
}

const struct shk_cloud_gpus *shk_cloud_accelerator(const char *name)
{
	return find(accelerators, sizeof accelerators / sizeof accelerators[0], name);
}
