namespace MgrPlatform.Modules.Data.Settings;

/// <summary>Lets <c>mgrp module check</c> start modules without the network, so that their handlers cannot send real alerts.</summary>
public sealed class OfflineMode
{
    private volatile bool _isOn;
    private int _denials;

    /// <summary>Applies to the runs that start from now on.</summary>
    public bool IsOn { get => _isOn; set => _isOn = value; }

    /// <summary>The number of errors that this mode has caused, and not the module's own sandbox.</summary>
    public int Denials => Volatile.Read(ref _denials);

    internal void CountDenial() => Interlocked.Increment(ref _denials);
}
