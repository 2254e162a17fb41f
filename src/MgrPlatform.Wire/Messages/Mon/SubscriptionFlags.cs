namespace MgrPlatform.Wire.Messages.Mon;

/// <summary>How long a subscription lasts.</summary>
[Flags]
public enum SubscriptionFlags : byte
{
    None = 0,

    /// <summary>The subscription ends after one update.</summary>
    Once = 1,
}
