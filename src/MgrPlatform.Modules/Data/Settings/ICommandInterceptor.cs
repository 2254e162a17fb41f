using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Settings;

/// <summary>Records or replaces the replies to modules' commands, once the manifest and the mode have allowed them. Thread-safe.</summary>
public interface ICommandInterceptor
{
    /// <summary>Null if modules read the backend's documents directly.</summary>
    IDocumentInterceptor? Documents { get; }

    /// <param name="send">Sends the command to its target.</param>
    Task<CommandResult> InterceptAsync(OutgoingCommand command, Func<Task<CommandResult>> send);
}
