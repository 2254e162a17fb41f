using System.Text.Json;

namespace MgrPlatform.Contract;

/// <summary>An object that the host writes, in the runner protocol or in the reply to a command.</summary>
public interface IProtocolRecord
{
    void WriteMembers(Utf8JsonWriter json);
}
