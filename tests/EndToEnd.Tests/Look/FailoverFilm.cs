using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Benchmarks.Failover;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>The frames of the README's animation: the Status page of a demo whose active director loses its power, in real time.</summary>
internal static class FailoverFilm
{
    private static readonly TimeSpan Frame = TimeSpan.FromMilliseconds(400);

    public static async Task RecordAsync(string folder)
    {
        using var demo = new Demonstration();
        try
        {
            await demo.InitializeAsync();
            await using var session = await BrowserSession.StartAsync(demo.Address, folder, new(ColorScheme.Light, "en", 1440));
            await session.Page.GotoAsync(demo.SignInLink);
            await session.Page.Locator("form[action='account/once'] button").ClickAsync();
            await session.Page.WaitForFunctionAsync(
                "() => !document.querySelector('.seconds .Unmeasured') && document.querySelector('.verdict.good')", null,
                new() { Timeout = 300_000, PollingInterval = 1_000 });
            await ShootAsync(session.Page, folder, () => demo.Lab.DemoAsync(CancellationToken.None, "kill", Lab.Master));
            await Assertions.Expect(session.Page.Locator(".verdict")).ToContainTextAsync("Failed over to " + Lab.Backup);
        }
        finally
        {
            await demo.DisposeAsync();
        }
    }

    private static async Task ShootAsync(IPage page, string folder, Func<Task> fault)
    {
        var last = (await page.Locator("#seconds").BoundingBoxAsync())!;
        var clip = new Clip { X = last.X - 12, Y = 12, Width = last.Width + 24, Height = last.Y + last.Height };
        using var timer = new PeriodicTimer(Frame);
        var caused = Task.CompletedTask;
        for (var i = 0; i < 30; i++)
        {
            var (name, began) = (Path.Combine(folder, "frame" + i.ToString("00", CultureInfo.InvariantCulture)), Stopwatch.GetTimestamp());
            caused = i == 6 ? fault() : caused;
            await page.ScreenshotAsync(new() { Path = name + ".png", Clip = clip });
            await timer.WaitForNextTickAsync();

            // apngasm reads a frame's duration from the text file of the same name.
            await File.WriteAllTextAsync(name + ".txt", $"delay={(int)Stopwatch.GetElapsedTime(began).TotalMilliseconds}/1000");
        }

        await caused;
    }
}
