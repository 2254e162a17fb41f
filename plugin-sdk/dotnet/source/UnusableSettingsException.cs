namespace MgrPlatform.Plugins;

/// <summary>The server cannot listen with these options. The message names the option to change.</summary>
internal sealed class UnusableSettingsException(string message) : Exception(message);
