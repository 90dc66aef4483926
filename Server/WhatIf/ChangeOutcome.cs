using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.WhatIf;

/// <param name="IsWhole">False: the prediction was given up because it cost too much.</param>
internal sealed record ChangeOutcome(WhatIfAnswer Answer, ServingLog Serving, bool IsWhole);
