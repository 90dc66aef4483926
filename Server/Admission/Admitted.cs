using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Admission;

/// <summary>The answer to a request, and what was predicted for it in its turn.</summary>
/// <param name="Outlook">Null: the prediction failed or took too long.</param>
public sealed record Admitted<T>(Answer<T> Answer, Outlook? Outlook);
