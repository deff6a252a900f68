namespace Daybook;

/// <summary>
/// The id, time and tenant of the command being handled. A handler receives them by declaring a parameter of this type. Use <c>Time</c>
/// instead of the system clock.
/// </summary>
/// <param name="CommandId">The command's id.</param>
/// <param name="Time">The UTC time at which the command is handled, by the clock of the process that handles it. The events get this
/// time.</param>
/// <param name="Tenant">The command's tenant, or null if it has none.</param>
public readonly record struct CommandContext(CommandId CommandId, DateTimeOffset Time, string? Tenant);
