// The metrics of `redlock exporter`; docs/operate/monitoring/README.md explains them.
#pragma once

#include <prometheus/metric_family.h>

#include <vector>

#include "cli/exporter/survey.h"

namespace redlock::cli {

std::vector<::prometheus::MetricFamily> deployment_metrics(const Survey& survey);

}  // namespace redlock::cli
