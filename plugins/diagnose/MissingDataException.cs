namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Data that an analysis needs is not available. The message is the reason, in lower case and without a period.</summary>
internal sealed class MissingDataException(string reason) : Exception(reason);
