using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>
/// Writes to a standby's disk while that of its primary hangs. Such a standby receives nothing, so it would look well on a hung disk too.
/// </summary>
internal sealed class DiskTest(IRoutineClock clock)
{
    /// <summary>A test that hangs reports nothing, so a success has to expire.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromSeconds(4);

    private Instant _passesUntil = Instant.Past;
    private bool _isRunning;

    public bool Passes => clock.Now < _passesUntil;

    /// <summary>Nothing happens while an earlier test hangs.</summary>
    public async Routine Repeat(IDiskDatabase disk)
    {
        if (_isRunning)
            return;
        _isRunning = true;
        var began = clock.Now;
        _passesUntil = await disk.TestDisk() ? began + Validity : Instant.Past;
        _isRunning = false;
    }
}
