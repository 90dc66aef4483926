using System.Globalization;
using ClusterPortal.Client.Text;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Install;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Server.Pages;

/// <summary>Alerts use the dashboard's English, so that a mail and the events page say the same.</summary>
public sealed class AlertWording(IStringLocalizer<Strings> words, PublicAddress address) : IAlertWording
{
    public string English(ClusterEvent happened) => InEnglish(() => words.Event(happened));

    public string Cause(FailoverStory story) => InEnglish(() => words.Word("Cause", story.Cause));

    public string Link(string cluster) => $"{address.LinkUrl()}/clusters/{Uri.EscapeDataString(cluster)}";

    private static string InEnglish(Func<string> say)
    {
        var culture = CultureInfo.CurrentUICulture;
        CultureInfo.CurrentUICulture = CultureInfo.InvariantCulture;
        try
        {
            return say();
        }
        finally
        {
            CultureInfo.CurrentUICulture = culture;
        }
    }
}
