using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>Opens every page in a view, takes its picture and says what is wrong with it.</summary>
public sealed class Tour(Uri portal, string folder)
{
    /// <summary>What a person would see at once: answered as a list of sentences.</summary>
    private const string Faults = """
        chinese => {
          const found = [];
          const root = document.documentElement;
          if (root.scrollWidth > root.clientWidth + 1) {
            const wide = [...document.querySelectorAll('main *')].filter(e => e.getBoundingClientRect().right > root.clientWidth + 1 && !e.closest('.scroll, pre, textarea'));
            found.push('wider than the window: ' + wide.slice(0, 3).map(e => e.tagName + '.' + e.className).join(', '));
          }
          const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          for (let node = walker.nextNode(); node; node = walker.nextNode()) {
            const text = node.textContent.trim(), parent = node.parentElement;
            if (!text || parent.closest('script, style, pre, code, textarea, .mono, kbd, [lang=en], [translate=no]')) continue;
            if (/^[A-Z][A-Za-z]+_[\w-]+$/.test(text)) found.push('text without a translation: ' + text);
            if (chinese && /[a-z]{2,} [a-z]{2,} [a-z]{2,}/.test(text) && !/[\u4e00-\u9fff]/.test(text)) found.push('English: ' + text.slice(0, 80));
          }
          const box = e => e.getBoundingClientRect();
          for (const picture of document.querySelectorAll('main svg')) {
            const texts = [...picture.querySelectorAll('text')].filter(t => t.textContent.trim()).slice(0, 300);
            texts.forEach((a, i) => texts.slice(i + 1).forEach(b => {
              const [p, q] = [box(a), box(b)];
              if (Math.min(p.right, q.right) - Math.max(p.left, q.left) > 2 && Math.min(p.bottom, q.bottom) - Math.max(p.top, q.top) > 4)
                found.push(`one text on another: ${a.textContent.trim()} | ${b.textContent.trim()}`);
            }));
          }
          if (root.clientWidth >= 1200)
            for (const wide of document.querySelectorAll('main .scroll'))
              if (wide.checkVisibility() && wide.scrollWidth > wide.clientWidth + 1) found.push(`cut off at the right: ${wide.getAttribute('aria-label') ?? wide.getAttribute('aria-labelledby')} by ${wide.scrollWidth - wide.clientWidth} px`);
          for (const control of document.querySelectorAll('main button, main .button, main .tag, main .pill'))
            if (box(control).width > 0 && control.scrollWidth > control.clientWidth + 2 && getComputedStyle(control).display !== 'inline') found.push('text beyond its edge: ' + control.textContent.trim().slice(0, 60));
          return found;
        }
        """;

    /// <summary>Answers every fault, with the page's name before it.</summary>
    public async Task<IReadOnlyList<string>> GoAsync(View view, IEnumerable<Stop> stops)
    {
        await using var session = await BrowserSession.StartAsync(portal, Directory.CreateDirectory(folder).FullName, view);
        var found = new List<string>();
        session.Page.Console += (_, message) =>
        {
            // A machine under load may lose a circuit for a moment; the page says so and mends it.
            if (message.Type == "error" && !message.Text.Contains("onnection", StringComparison.Ordinal))
                found.Add($"{session.Page.Url}: console: {message.Text}");
        };
        await session.Page.AddInitScriptAsync("try { localStorage.clear(); sessionStorage.clear(); } catch { }"); // no draft is left
        foreach (var stop in stops)
        {
            try
            {
                found.AddRange(await LookAsync(session, view, stop));
            }
            catch (Exception e) when (e is TimeoutException or PlaywrightException)
            {
                found.Add($"{stop.Name}-{view}: {e.Message}");
            }
        }

        return found;
    }

    private static async Task<IEnumerable<string>> LookAsync(BrowserSession session, View view, Stop stop)
    {
        var name = $"{stop.Name}-{view}";
        await session.OpenAsync(stop.Path);
        if (stop.Act is { } act)
            await act(session.Page);
        await session.PictureAsync(name, fullPage: await session.Page.Locator("dialog[open]").CountAsync() == 0);
        var faults = await session.Page.EvaluateAsync<string[]>(Faults, view.Culture == "zh-Hans");
        return faults.Select(f => $"{name}: {f}").Concat(await session.SeriousAsync(name));
    }
}
