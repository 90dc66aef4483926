using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Faults, predicted (preview) or real (drill).</summary>
internal static class WhatIfCommands
{
    public static async Task DrillAsync(Session session)
    {
        var (name, cuts) = (session.Args.GetValue(DrillVerb.PresetOrSeconds), PreviewVerb.Cuts(session.Args));
        var seconds = session.Args.GetValue(DrillVerb.Seconds);
        if (name is null == (cuts.Count == 0) || session.Args.GetValue(DrillVerb.Nodes) is [_, ..])
            throw new CliException(ExitCode.Usage, "Name either a preset from \"clusterportal get drills\" or links with --cut.");
        var cluster = await session.ClusterAsync();
        var plan = name is null ? new DrillPlan("custom", [new DrillStep("cut", cuts, DrillVerb.UsualSeconds)])
            : (await session.Portal.GetAsync(cluster + "/drills")).AsArray().Select(CliJson.Read<DrillPlan>)
                .FirstOrDefault(d => d.Name == name)
                ?? throw new CliException(ExitCode.NotFound,
                    $"There is no drill \"{name}\". \"clusterportal get drills\" lists them.");
        plan = plan with
        {
            Steps = [.. plan.Steps.Select(step => step with { Seconds = seconds ?? step.Seconds })],
            Why = session.Args.GetValue(Flags.Reason) ?? "",
        };
        await Operations.FollowAsync(session, cluster,
            await session.Portal.PostAsync(cluster + "/actions/drill", CliJson.Write(plan)));
    }

    public static async Task PreviewAsync(Session session)
    {
        var question = CliJson.Write(PreviewVerb.Question(session.Args));
        var json = await session.Portal.PostAsync(await session.ClusterAsync() + "/preview", question);
        session.Printer.Print(json, () => PreviewVerb.Lines(CliJson.Read<WhatIfAnswer>(json)));
    }
}
