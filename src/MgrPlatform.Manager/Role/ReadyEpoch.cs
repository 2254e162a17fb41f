namespace MgrPlatform.Manager.Role;

/// <summary>The newest MgrMap epoch whose modules have started and whose commands the monitors know. One loop writes it.</summary>
internal sealed class ReadyEpoch
{
    // Only one monitor confirms the command table, so the second check gives the others a tick to apply it.
    private const int ChecksNeeded = 2;

    private int _checksLeft;
    private uint _value;

    public uint Value => Volatile.Read(ref _value);

    public bool IsHeld => _checksLeft > 0;

    /// <summary>The enabled modules have changed.</summary>
    public void Hold() => _checksLeft = ChecksNeeded;

    public void Check(bool isReady) => _checksLeft = isReady ? _checksLeft - 1 : ChecksNeeded;

    public void Follow(uint epoch)
    {
        if (!IsHeld)
        {
            Volatile.Write(ref _value, epoch);
        }
    }

    /// <summary>A manager that is not active has nothing to wait for.</summary>
    public void Reset(uint epoch)
    {
        _checksLeft = 0;
        Follow(epoch);
    }
}
