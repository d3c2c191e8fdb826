// Former names of the byte codec's types, which some callers still use.

package typealias CompactReader = ByteReader
package typealias CompactWriter = ByteWriter
package typealias GossipCodecError = UnreadableValue
