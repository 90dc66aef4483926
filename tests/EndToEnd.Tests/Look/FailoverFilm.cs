using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Tests.Support;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>The README's animation: the Status page of a demo whose active director loses its power, in real time.</summary>
internal static class FailoverFilm
{
    private static readonly TimeSpan Frame = TimeSpan.FromMilliseconds(400);

    public static async Task RecordAsync(IPage page, string file, Func<Task> fault)
    {
        var frames = Directory.CreateDirectory(Path.ChangeExtension(file, "frames")).FullName;
        await ShootAsync(page, frames, fault);
        await Child.RunAsync(0, "apngasm", file, Path.Combine(frames, "frame00.png"), "-z0");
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
