using System.Globalization;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Text;
using ClusterPortal.Server.Api;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Pages;

/// <summary>Gives callers of the API the verdict in the words of the Status page.</summary>
internal sealed class VerdictSummary : IVerdictSummary
{
    private static readonly TextBook<Strings> Texts = new();

    public ClusterStatus AddTo(ClusterStatus status)
    {
        if (status.Verdict is not { } verdict)
            return status;

        // The API speaks English, whatever language the caller's browser asks for.
        var asked = CultureInfo.CurrentUICulture;
        CultureInfo.CurrentUICulture = CultureInfo.InvariantCulture;
        try
        {
            var headline = Headline.WithoutQuotation(ClusterView.Of(status), status.At, Texts);
            return status with { Verdict = verdict with { Summary = $"{headline.Title}. {headline.Text}".TrimEnd() } };
        }
        finally
        {
            CultureInfo.CurrentUICulture = asked;
        }
    }
}
