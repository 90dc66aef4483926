using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Faults;

/// <summary>What the cluster's page shows at one moment. Names are sorted and separated by spaces.</summary>
internal sealed record StatusPage(
    string Grade, string Banner, string Problems, string Group, string Holder, string MapHolder, string BadNodes, string UpServers,
    string BusyServers)
{
    private const string Script = """
        () => {
          const all = selector => [...document.querySelectorAll(selector)];
          const text = selector => all(selector).map(e => e.textContent).join(' ').replace(/\s+/g, ' ').trim();
          const names = rows => rows.map(row => row.querySelector('th').textContent.trim().split(' ').at(-1)).sort().join(' ');
          return [
            document.querySelector('.verdict')?.classList[1] ?? '', text('.verdict'), text('section:has(> #problems) li'),
            text('.group .row .state, .group .owner'), names(all('#nodes tbody tr:has(.vip)')),
            text('.map .node:has(.badge) .strong, .path .column:nth-of-type(3) .active strong'),
            names(all('#nodes tbody tr:has(.state.bad)')), names(all('#services tbody tr:has(.state.good)')),
            names(all('#services tbody tr').filter(row => parseInt(row.querySelector('[data-name=CPS]')?.textContent) > 0)),
          ];
        }
        """;

    public static async Task<StatusPage> ReadAsync(IPage page)
    {
        var seen = await page.EvaluateAsync<string[]>(Script);
        return new(seen[0], seen[1], seen[2], seen[3], seen[4], seen[5], seen[6], seen[7], seen[8]);
    }

    public bool TablesShow(Reality real)
    {
        var servers = real.Servers == Reality.Unanswered ? "" : real.Servers;
        // A director whose cables are cut reports its group as failed.
        var isGroupRight = real.Holder.Length > 0 ? Group == $"started On {real.Holder}."
            : Group is "stopped Not running on any node." or "failed Not running on any node.";
        return isGroupRight && (Holder, MapHolder, UpServers, BusyServers) == (real.Holder, real.Holder, servers, servers);
    }
}
